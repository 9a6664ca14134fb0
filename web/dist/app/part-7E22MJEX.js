import{e as o,f as r,g as m}from"./part-EKLCC7XG.js";import"./part-GSG5M7MV.js";export{r as setNotifications,o as showNotification,m as useNotifications};
