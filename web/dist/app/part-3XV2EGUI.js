import{e as o,f as r,g as m}from"./part-SDO6C4DR.js";import"./part-VUORVZUD.js";export{r as setNotifications,o as showNotification,m as useNotifications};
