import{e as o,f as r,g as m}from"./part-F4EFPPNE.js";import"./part-5RB7SNJA.js";export{r as setNotifications,o as showNotification,m as useNotifications};
