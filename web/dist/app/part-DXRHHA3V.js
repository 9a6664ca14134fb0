import{e as o,f as r,g as m}from"./part-HRN76EKG.js";import"./part-IKWB4ZXT.js";export{r as setNotifications,o as showNotification,m as useNotifications};
